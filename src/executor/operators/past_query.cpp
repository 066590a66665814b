#include "executor/operators/operators.h"
#include "executor/spill/row_spool.h"

namespace aerolith {
namespace {

/// Runs an AS OF SYSTEM TIME subquery. The rows are cached, because '-5min' would be a different timestamp in each run.
class AsOfQueryOperator final : public Operator {
  public:
    AsOfQueryOperator(const PhysicalValues& node, ExecContext& context)
        : node_(node), context_(context) {}

    Status run(PushTarget& target) override {
        if (!rows_) {
            auto rows = std::make_unique<RowSpool>(node_.types, context_.temp,
                                                   context_.settings.work_mem_bytes);
            SpoolTarget spool(*rows);
            TRY(context_.session.internal->run_past(*node_.past, context_, spool));
            TRY(rows->finish());
            rows_ = std::move(rows);
        }
        TRY(rows_->read(target, context_.eval));
        return {};
    }

  private:
    const PhysicalValues& node_;
    ExecContext& context_;
    std::unique_ptr<RowSpool> rows_;
};

}  // namespace

OperatorPtr make_past_query(const PhysicalValues& node, ExecContext& context) {
    return std::make_unique<AsOfQueryOperator>(node, context);
}

}  // namespace aerolith
