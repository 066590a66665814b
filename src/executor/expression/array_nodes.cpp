#include "executor/expression/hashed_list.h"
#include "executor/expression/nodes.h"
#include "types/array/stacked_arrays.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

class ArrayNode final : public Evaluator {
  public:
    ArrayNode(const Expr& expr, ExecContext& context)
        : type_(expr.type),
          element_(type_info(expr.type.oid).element),
          nested_(!expr.children.empty() && expr.children.front()->type.oid == expr.type.oid),
          children_(make_evaluators(expr.children, context)) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        const std::vector<Vector> parts = TRY(evaluate_all(children_, chunk));
        const bool all_constant = std::ranges::all_of(parts, &Vector::is_constant);
        std::size_t count = all_constant ? 1 : chunk.size;
        Vector out(type_);
        std::string bytes;
        for (std::size_t row = 0; row < count; ++row) {
            bytes.clear();
            if (nested_) {
                TRY(stack(parts, row, bytes));
            } else {
                ArrayBuilder builder(element_);
                for (const Vector& part : parts) {
                    if (part.is_null(row))
                        builder.add_null();
                    else
                        builder.add(part.at(row));
                }
                builder.finish(bytes);
            }
            out.data<std::string_view>()[row] = out.copy_bytes(bytes);
        }
        return all_constant ? Vector::constant(out.value(0)) : out;
    }

  private:
    /// NULL counts as an empty array.
    Status stack(const std::vector<Vector>& parts, std::size_t row, std::string& bytes) const {
        StackedArrays stacked(element_);
        std::string empty;
        ArrayBuilder(element_).finish(empty);
        for (const Vector& part : parts) {
            if (stacked.add(ArrayView(part.is_null(row) ? std::string_view(empty)
                                                        : part.at(row).as<std::string_view>())))
                continue;
            return Error(
                SqlState::kArraySubscriptError,
                "multidimensional arrays must have array expressions with matching dimensions");
        }
        return stacked.finish(bytes);
    }

    Type type_;
    Oid element_;
    bool nested_;
    std::vector<EvaluatorPtr> children_;
};

/// scalar op ANY / ALL (array): the comparison runs over all elements of a row's array at once.
class AnyAllNode final : public Evaluator {
  public:
    AnyAllNode(const Expr& expr, ExecContext& context)
        : call_(expr.get<AnyAllCall>()),
          element_(type_info(expr.children[1]->type.oid).element),
          scalar_(make_evaluator(*expr.children[0], context)),
          array_(make_evaluator(*expr.children[1], context)),
          hashed_(HashedList::make(expr)),
          context_(context) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        Vector scalar = TRY(scalar_->evaluate(chunk));
        Vector array = TRY(array_->evaluate(chunk));
        Vector out({type_oid::kBool});
        if (array.is_constant() && !array.is_null(0)) {
            if (hashed_ && TRY(hashed_->evaluate(scalar, chunk.size, array, out, context_.eval)))
                return out;
            // Errors are ignored here: they may come from a dictionary entry that no row uses.
            if (const std::size_t entries = scalar.dictionary_size();
                entries > 0 && entries < chunk.size && is_pure() &&
                by_element(scalar.dictionary(), array.at(0).as<std::string_view>(), entries, out)
                    .ok())
                return out.slice(scalar.codes());
            out.reset();
            TRY(by_element(scalar, array.at(0).as<std::string_view>(), chunk.size, out));
            return out;
        }
        for (std::size_t row = 0; row < chunk.size; ++row) {
            if (array.is_null(row)) {
                out.set_null(row);
                continue;
            }
            auto one = std::make_shared<Selection>(Selection{static_cast<std::uint32_t>(row)});
            Vector single({type_oid::kBool});
            TRY(by_element(scalar.slice(one), array.at(row).as<std::string_view>(), 1, single));
            if (single.is_null(0))
                out.set_null(row);
            else
                out.data<bool>()[row] = single.at(0).as<bool>();
        }
        return out;
    }

  private:
    bool is_pure() const {
        return !call_.comparison->routine &&
               call_.comparison->spec->volatility == Volatility::kImmutable;
    }

    /// One call of the comparison per element, over the rows not decided yet.
    Status by_element(const Vector& scalar, std::string_view array, std::size_t count,
                      Vector& out) {
        bool* truth = out.data<bool>();
        std::fill_n(truth, count, call_.all);
        Selection open = row_numbers(0, count);
        std::vector<bool> unknown(count, false);
        ArrayView view_of_array(array);
        bool strict = call_.comparison->spec->nulls == Nulls::kReturnNull;
        for (ArrayView::Cursor element = view_of_array.elements();
             !open.empty() && element.next();) {
            bool is_null = element.is_null();
            if (is_null && strict) {
                for (std::uint32_t row : open) unknown[row] = true;
                continue;
            }
            Value constant = nullable_value({element_}, is_null, element.datum());
            bool whole = open.size() == count;
            std::vector<Vector> arguments{
                whole ? scalar : scalar.slice(std::make_shared<Selection>(open)),
                Vector::constant(constant)};
            Vector result({type_oid::kBool});
            TRY(call_function(*call_.comparison, context_.eval, arguments, open.size(), result));
            VectorView view = result.view();
            std::size_t kept = 0;
            for (std::size_t i = 0; i < open.size(); ++i) {
                std::uint32_t row = open[i];
                if (view.is_null(i)) {
                    unknown[row] = true;
                } else if (view.get<bool>(i) != call_.all) {
                    truth[row] = !call_.all;
                    unknown[row] = false;
                    continue;
                }
                open[kept++] = row;
            }
            open.resize(kept);
        }
        for (std::size_t row = 0; row < count; ++row) {
            if (unknown[row]) out.set_null(row);
        }
        return {};
    }

    AnyAllCall call_;
    Oid element_;
    EvaluatorPtr scalar_, array_;
    std::unique_ptr<HashedList> hashed_;
    ExecContext& context_;
};

class SubscriptNode final : public Evaluator {
  public:
    SubscriptNode(const Expr& expr, ExecContext& context)
        : slice_(expr.get<bool>()),
          type_(expr.type),
          children_(make_argument_nodes(expr.children, context)) {}

    Result<Vector> evaluate(const Chunk& chunk) override {
        std::vector<Vector> parts = TRY(evaluate_all(children_, chunk));
        Vector out(type_, std::max<std::size_t>(chunk.size, 1));
        for (std::size_t row = 0; row < chunk.size; ++row) {
            auto is_null = [&](const Vector& part) { return is_given(part) && part.is_null(row); };
            if (std::ranges::any_of(parts, is_null))
                out.set_null(row);
            else if (slice_)
                slice_row(parts, row, out);
            else
                element_row(parts, row, out);
        }
        return out;
    }

  private:
    void element_row(const std::vector<Vector>& parts, std::size_t row, Vector& out) {
        std::vector<std::int32_t> subscripts;
        for (std::size_t i = 1; i < parts.size(); ++i)
            subscripts.push_back(parts[i].at(row).as<std::int32_t>());
        out.set_value(row, array_element(parts[0].at(row).as<std::string_view>(), subscripts));
    }

    /// An omitted slice bound is a NULL of type void.
    static bool is_given(const Vector& part) { return part.type().oid != type_oid::kVoid; }

    void slice_row(const std::vector<Vector>& parts, std::size_t row, Vector& out) {
        auto bound = [&](const Vector& part) {
            return is_given(part) ? part.at(row).as<std::int32_t>() : 0;
        };
        std::vector<ArrayBounds> bounds;
        for (std::size_t i = 1; i + 1 < parts.size(); i += 2)
            bounds.push_back(
                {bound(parts[i]), bound(parts[i + 1]), is_given(parts[i]), is_given(parts[i + 1])});
        std::string bytes;
        array_slice(parts[0].at(row).as<std::string_view>(), bounds, bytes);
        out.data<std::string_view>()[row] = out.copy_bytes(bytes);
    }

    bool slice_;
    Type type_;
    std::vector<EvaluatorPtr> children_;
};

}  // namespace

EvaluatorPtr make_array_node(const Expr& expr, ExecContext& context) {
    return std::make_unique<ArrayNode>(expr, context);
}
EvaluatorPtr make_any_all_node(const Expr& expr, ExecContext& context) {
    return std::make_unique<AnyAllNode>(expr, context);
}
EvaluatorPtr make_subscript_node(const Expr& expr, ExecContext& context) {
    return std::make_unique<SubscriptNode>(expr, context);
}

}  // namespace aerolith
