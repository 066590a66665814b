#include "executor/expression/concealed_errors.h"
#include "executor/expression/evaluator.h"
#include "executor/operators/operators.h"
#include "types/record/record.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Status check_defined_fields(const std::vector<RecordField>& fields,
                            const std::vector<OutputColumn>& columns) {
    const auto mismatch = [](std::string detail) -> Error {
        return Error(SqlState::kDatatypeMismatch,
                     "function return row and query-specified return row do not match")
            .detail(std::move(detail));
    };
    if (fields.size() != columns.size())
        return mismatch(fmt::format("Returned row contains {} attribute{}, but query expects {}.",
                                    fields.size(), fields.size() == 1 ? "" : "s", columns.size()));
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const Type wanted = columns[i].type;
        const auto is_text = [](Oid type) {
            return type == type_oid::kText || type == type_oid::kVarchar;
        };
        const Oid type = base_type({fields[i].type}).oid;
        if (fields[i].type == wanted.oid || type == wanted.oid ||
            (is_text(type) && is_text(wanted.oid)))
            continue;
        return mismatch(
            fmt::format("Returned type {} at ordinal position {}, but query expects {}.",
                        format_type({fields[i].type}), i + 1, format_type({wanted.oid})));
    }
    return {};
}

/// A record does not store the type modifiers of its fields, so the value may not fit the column.
Result<Value> fit_defined_column(Datum value, Type type) {
    const TypeInfo& info = type_info(type.oid);
    if (type.typmod < 0 || !info.apply_typmod) return Value::from(type, info.physical, value);
    return fit_to_typmod(value, type, false);
}

/// Converts the first `count` of `records` to rows with the given columns. A NULL record becomes a row of NULLs. Fails
/// with 42804 if a record has other fields.
Result<Chunk> unpack_records(const Vector& records, std::size_t count,
                             const std::vector<OutputColumn>& columns) {
    Chunk rows{{}, count};
    for (const OutputColumn& column : columns)
        rows.columns.emplace_back(column.type, std::max<std::size_t>(count, 1));
    for (std::size_t row = 0; row < count; ++row) {
        std::vector<RecordField> fields(columns.size());
        if (!records.is_null(row)) {
            fields = read_record(records.at(row).as<std::string_view>());
            TRY(check_defined_fields(fields, columns));
        }
        for (std::size_t i = 0; i < fields.size(); ++i) {
            Vector& column = rows.columns[i];
            if (fields[i].is_null)
                column.set_null(row);
            else
                column.set_value(row, TRY(fit_defined_column(fields[i].value, columns[i].type)));
        }
    }
    return rows;
}

/// Runs set-returning functions in FROM, or in a select list (kProjectSet) for each row of the child. The functions run
/// in lockstep: one that has ended yields NULLs until all have.
class SetFunctionOperator final : public Operator {
  public:
    SetFunctionOperator(const PhysicalSetFunction& node, ExecContext& context)
        : node_(node), context_(context) {
        if (!node.children.empty()) child_ = make_operator_tree(node.child(), context);
        for (const SetFunctionItem& item : node.items) {
            Runner runner;
            runner.item = &item;
            runner.arguments = make_evaluators(item.arguments, context);
            if (item.scalar) runner.scalar = make_evaluator(*item.scalar, context);
            runners_.push_back(std::move(runner));
        }
    }

    Status run(PushTarget& target) override {
        if (!child_) {
            TRY(run_row(single_row(), 0, target));
            return {};
        }
        CallbackTarget transform([&](const Chunk& chunk) -> Result<bool> {
            if (node_.is_batched() && chunk.size > 0) {
                Result<std::vector<Vector>> arguments =
                    evaluate_all(runners_.front().arguments, chunk);
                if (arguments.ok()) return run_batch(chunk, std::move(*arguments), target);
                // The target may not need the row that has failed.
                if (chunk.size == 1 || is_operational_failure(arguments.error()))
                    return arguments.take_error();
            }
            for (std::size_t row = 0; row < chunk.size; ++row) {
                if (!TRY(run_row(chunk, row, target))) return false;
            }
            return true;
        });
        return child_->run(transform);
    }

  private:
    struct Runner {
        const SetFunctionItem* item = nullptr;
        std::vector<EvaluatorPtr> arguments;
        EvaluatorPtr scalar;
        std::unique_ptr<SetSource> source;
        Chunk batch;
        std::size_t at = 0;
        bool ended = false;
    };

    Status open(Runner& runner, const Chunk& row) {
        runner.source.reset();
        runner.batch = Chunk();
        runner.at = 0;
        runner.ended = false;
        if (runner.scalar) {
            runner.batch.columns.push_back(TRY(runner.scalar->evaluate(row)).flatten(1));
            runner.batch.size = 1;
            return unpack(runner);
        }
        std::vector<Value> arguments;
        bool has_null = false;
        for (const EvaluatorPtr& argument : runner.arguments) {
            arguments.push_back(TRY(argument->evaluate(row)).value(0));
            has_null = has_null || arguments.back().is_null();
        }
        const SetFunctionSpec& spec = *runner.item->function->spec;
        runner.ended = has_null && spec.nulls == Nulls::kReturnNull;
        if (runner.ended) return {};
        runner.source = TRY(open_set(*runner.item->function, context_.eval, arguments));
        if (!runner.item->is_defined || runner.item->unpacks_records()) return {};
        for (const OutputColumn& column : runner.item->columns)
            runner.source->define_column(column.name, column.type);
        return {};
    }

    static Status unpack(Runner& runner) {
        if (runner.item->unpacks_records())
            runner.batch = TRY(
                unpack_records(runner.batch.columns[0], runner.batch.size, runner.item->columns));
        return {};
    }

    /// Makes a row available; false when the function has ended.
    Result<bool> advance(Runner& runner) {
        if (runner.ended) return false;
        if (runner.at < runner.batch.size) return true;
        if (runner.source) {
            TRY(context_.eval.check_interrupts());
            runner.batch = Chunk();
            if (runner.item->unpacks_records())
                runner.batch.columns.emplace_back(Type{type_oid::kRecord});
            else
                for (const OutputColumn& column : runner.item->columns)
                    runner.batch.columns.emplace_back(column.type);
            TRY(runner.source->next(context_.eval, runner.batch));
            ASSERT(runner.batch.size <= kVectorSize);
            TRY(unpack(runner));
            runner.at = 0;
            if (runner.batch.size > 0) return true;
        }
        runner.ended = true;
        return false;
    }

    Result<bool> run_batch(const Chunk& chunk, std::vector<Vector> arguments, PushTarget& target) {
        const Runner& runner = runners_.front();
        std::vector<std::int64_t> ordinals(node_.ordinality ? chunk.size : 0);
        const auto source = runner.item->function->spec->open_batch(
            context_.eval, std::move(arguments), chunk.size);
        for (;;) {
            TRY(context_.eval.check_interrupts());
            Chunk rows;
            for (const OutputColumn& column : runner.item->columns)
                rows.columns.emplace_back(column.type);
            auto calls = std::make_shared<Selection>();
            TRY(source->next(rows, *calls));
            if (rows.size == 0) return true;
            Chunk out = chunk;
            out.select(calls);
            std::ranges::move(rows.columns, std::back_inserter(out.columns));
            if (node_.ordinality) {
                std::int64_t* numbers =
                    out.columns.emplace_back(Type{type_oid::kInt8}).data<std::int64_t>();
                for (const std::uint32_t call : *calls) *numbers++ = ++ordinals[call];
            }
            if (!TRY(target.push(out))) return false;
        }
    }

    Result<bool> run_row(const Chunk& chunk, std::size_t row, PushTarget& target) {
        const Chunk one = child_ ? rows_between(chunk, row, row + 1) : chunk;
        for (Runner& runner : runners_) TRY(open(runner, one));
        std::int64_t ordinal = 0;
        for (;;) {
            Chunk out = TRY(next_batch(ordinal));
            if (out.size == 0) return true;
            if (child_) {
                auto repeat =
                    std::make_shared<Selection>(out.size, static_cast<std::uint32_t>(row));
                std::vector<Vector> columns;
                columns.reserve(chunk.columns.size());
                for (const Vector& column : chunk.columns) columns.push_back(column.slice(repeat));
                columns.insert(columns.end(), out.columns.begin(), out.columns.end());
                out.columns = std::move(columns);
            }
            if (!TRY(target.push(out))) return false;
        }
    }

    Result<Chunk> next_batch(std::int64_t& ordinal) {
        if (runners_.size() == 1 && !node_.ordinality) {
            Runner& runner = runners_.front();
            if (!TRY(advance(runner))) return Chunk{};
            runner.at = runner.batch.size;
            return runner.batch;
        }
        Chunk out;
        for (const Runner& runner : runners_) {
            for (const OutputColumn& column : runner.item->columns)
                out.columns.emplace_back(column.type);
        }
        if (node_.ordinality) out.columns.emplace_back(Type{type_oid::kInt8});
        for (; out.size < kVectorSize; ++out.size) {
            bool any = false;
            for (Runner& runner : runners_) any = TRY(advance(runner)) || any;
            if (!any) break;
            std::size_t slot = 0;
            for (Runner& runner : runners_) {
                for (std::size_t i = 0; i < runner.item->columns.size(); ++i, ++slot) {
                    if (runner.ended)
                        out.columns[slot].set_null(out.size);
                    else
                        out.columns[slot].set_value(out.size,
                                                    runner.batch.columns[i].value(runner.at));
                }
                if (!runner.ended) ++runner.at;
            }
            if (node_.ordinality) out.columns[slot].data<std::int64_t>()[out.size] = ++ordinal;
        }
        return out;
    }

    const PhysicalSetFunction& node_;
    ExecContext& context_;
    OperatorPtr child_;
    std::vector<Runner> runners_;
};

}  // namespace

OperatorPtr make_set_function(const PhysicalSetFunction& node, ExecContext& context) {
    return std::make_unique<SetFunctionOperator>(node, context);
}

}  // namespace aerolith
