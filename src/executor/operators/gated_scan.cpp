#include "executor/expression/evaluator.h"
#include "executor/operators/operators.h"

namespace aerolith {
namespace {

/// Of a partition that parameters of the statement may rule out.
class GatedScan final : public Operator {
  public:
    GatedScan(const PhysicalScan& node, ExecContext& context) : node_(node), context_(context) {}

    Status run(PushTarget& target) override {
        // What fails in the gate fails in the scan, if it comes to that.
        const Result<Value> is_open = evaluate_scalar(*node_.gate, context_);
        if (is_open.ok() && (is_open->is_null() || !is_open->as<bool>())) {
            if (context_.statistics) context_.note(node_, {"Pruned: true"});
            return {};
        }
        if (!scan_) scan_ = make_scan(node_, context_);
        return scan_->run(target);
    }

  private:
    const PhysicalScan& node_;
    ExecContext& context_;
    OperatorPtr scan_;
};

}  // namespace

OperatorPtr make_gated_scan(const PhysicalScan& node, ExecContext& context) {
    return std::make_unique<GatedScan>(node, context);
}

}  // namespace aerolith
