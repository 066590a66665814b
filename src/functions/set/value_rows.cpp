#include "functions/set/value_rows.h"

#include "types/record/record.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

class ProducedRows final : public SetSource {
  public:
    ProducedRows(RowProducer produce, std::vector<std::string> names)
        : produce_(std::move(produce)), names_(std::move(names)) {}

    void define_column(std::string_view, Type) override { is_defined_ = true; }

    Status next(EvalContext& context, Chunk& out) override {
        if (types_.empty()) TRY(describe(out));
        while (rows_.empty() && has_more_) has_more_ = TRY(produce_(context, types_, rows_));
        for (out.size = 0; out.size < kVectorSize && !rows_.empty();
             ++out.size, rows_.pop_front()) {
            const std::vector<Value>& row = rows_.front();
            ASSERT(row.size() == (is_record_ ? names_.size() : out.columns.size()));
            if (!is_record_) {
                for (std::size_t i = 0; i < row.size(); ++i)
                    out.columns[i].set_value(out.size, row[i]);
                continue;
            }
            RecordBuilder record(row.size());
            for (std::size_t i = 0; i < row.size(); ++i)
                record.add(names_[i], Vector::constant(row[i]), 0);
            out.columns[0].set(out.size, Datum::of(record.bytes()));
        }
        return {};
    }

  private:
    Status describe(const Chunk& out) {
        for (const Vector& column : out.columns) types_.push_back(column.type());
        if (is_defined_ || types_.size() != 1) return {};
        const TypeInfo& type = type_info(types_[0].oid);
        is_record_ = type.kind == 'c' || type.oid == type_oid::kRecord;
        if (type.kind == 'c') types_.clear();
        for (const RowTypeField& field : row_type_fields(type)) {
            names_.push_back(field.name);
            types_.push_back(field.type);
        }
        if (!is_record_ || !names_.empty()) return {};
        return Error(SqlState::kFeatureNotSupported,
                     "function returning record called in context that cannot accept type record");
    }

    RowProducer produce_;
    std::vector<std::string> names_;
    std::vector<Type> types_;
    PendingRows rows_;
    bool has_more_ = true, is_defined_ = false, is_record_ = false;
};

}  // namespace

std::unique_ptr<SetSource> produced_rows(RowProducer produce, std::vector<std::string> names) {
    return std::make_unique<ProducedRows>(std::move(produce), std::move(names));
}

std::unique_ptr<SetSource> listed_rows(PendingRows rows, std::vector<std::string> names) {
    return produced_rows(
        [all = std::move(rows)](EvalContext&, std::span<const Type>,
                                PendingRows& out) mutable -> Result<bool> {
            out = std::move(all);
            return false;
        },
        std::move(names));
}

Result<PendingRows> query_rows(EvalContext& context, std::string_view sql) {
    PendingRows rows;
    const auto add = [&](const Chunk& chunk) -> Status {
        for (std::size_t at = 0; at < chunk.size; ++at) {
            std::vector<Value>& row = rows.emplace_back();
            for (const Vector& column : chunk.columns) row.push_back(column.value(at));
        }
        return {};
    };
    if (!TRY(context.read_query(sql, {}, add)))
        return Error(SqlState::kFeatureNotSupported,
                     "a utility statement is not allowed in a non-volatile function");
    return rows;
}

}  // namespace aerolith
