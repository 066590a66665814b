#include "executor/expression/evaluator.h"
#include "executor/operators/operators.h"
#include "executor/system_tables/system_rows.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

class SystemScanOperator final : public Operator, PushTarget {
  public:
    SystemScanOperator(const PhysicalVirtualScan& node, ExecContext& context)
        : node_(node), filter_(node.filter, context), context_(context) {
        for (const PhysicalVirtualScan::Key& key : node.keys) {
            key_columns_.push_back(key.number);
            key_values_.push_back(make_evaluator(*key.value, context));
        }
    }

    Status run(PushTarget& target) override {
        target_ = &target;
        if (node_.keys.empty() && !node_.table->version)
            return produce_rows(*node_.table, node_.output, context_, *this);
        // All runs within the statement see the same rows.
        if (!reader_) reader_.emplace(*node_.table, context_);
        // Only a filtered source can still read the same rows after the keys have been evaluated.
        if (!rows_ && (node_.keys.empty() || !source_)) rows_ = TRY(reader_->read({}));
        Selection found = row_numbers(0, node_.keys.empty() ? rows_->rows().size() : 0);
        if (!node_.keys.empty()) TRY(look_up(found));
        for (std::size_t from = 0; from < found.size(); from += kVectorSize) {
            TRY(context_.eval.check_interrupts());
            const auto part =
                std::span(found).subspan(from, std::min(kVectorSize, found.size() - from));
            const auto selection = std::make_shared<const Selection>(part.begin(), part.end());
            Chunk chunk{{}, part.size()};
            for (const std::int16_t number : node_.output)
                chunk.columns.push_back(
                    rows_->rows().columns()[static_cast<std::size_t>(number) - 1].slice(selection));
            if (!TRY(push(chunk))) break;
        }
        return {};
    }

  private:
    Result<bool> push(Chunk& chunk) override { return filter_.push(chunk, *target_); }

    ObjectFilter object_filter(const std::vector<Vector>& values) const {
        ObjectFilter filter;
        for (std::size_t i = 0; source_ && i < values.size(); ++i) {
            if (node_.keys[i].is_array) continue;
            const Value value = values[i].value(0);
            if (key_columns_[i] == source_->oid_column)
                filter.oid = static_cast<Oid>(value.as<std::int32_t>());
            if (key_columns_[i] == source_->name_column) filter.name = value.as<std::string_view>();
        }
        return filter;
    }

    Status look_up(Selection& found) {
        std::vector<Vector> values;
        values.reserve(key_values_.size());
        for (const EvaluatorPtr& value : key_values_) {
            values.push_back(TRY(value->evaluate(single_row())));
            if (values.back().is_null(0)) return {};
        }
        if (!index_ || !reader_->has_all_rows()) {
            rows_ = TRY(reader_->read(object_filter(values)));
            index_ = &rows_->index(key_columns_);
        }
        const auto list = std::ranges::find(node_.keys, true, &PhysicalVirtualScan::Key::is_array);
        if (list == node_.keys.end()) {
            index_->find(values, 0, found);
            return {};
        }
        Vector& listed = values.begin()[list - node_.keys.begin()];
        const Value array = listed.value(0);
        const ArrayView view(array.as<std::string_view>());
        KeyTable seen;
        for (ArrayView::Cursor element = view.elements(); element.next();) {
            TRY(context_.eval.check_interrupts());
            if (element.is_null()) continue;
            std::string key;
            view.element_info().encode_key(element.datum(), key);
            if (!seen.insert(key).inserted) continue;
            listed = Vector::constant(
                Value::from({view.element_type()}, view.element_info().physical, element.datum()));
            index_->find(values, 0, found);
        }
        std::ranges::sort(found);
        return {};
    }

    const PhysicalVirtualScan& node_;
    Predicate filter_;
    ExecContext& context_;
    std::vector<std::int16_t> key_columns_;
    std::vector<EvaluatorPtr> key_values_;
    const FilteredSource* source_ = FilteredSource::find(node_.table->oid);
    std::optional<SystemTableReader> reader_;
    const SystemRows* rows_ = nullptr;
    const SystemRows::Index* index_ = nullptr;
    PushTarget* target_ = nullptr;
};

}  // namespace

OperatorPtr make_virtual_scan(const PhysicalVirtualScan& node, ExecContext& context) {
    return std::make_unique<SystemScanOperator>(node, context);
}

}  // namespace aerolith
