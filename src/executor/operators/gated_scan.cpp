#include "executor/expression/evaluator.h"
#include "executor/operators/operators.h"

namespace aerolith {
namespace {

/// A scan that is skipped unless its gate holds.
class GatedScan final : public Operator {
  public:
    GatedScan(const PhysicalScan& node, ExecContext& context) : node_(node), context_(context) {}

    Status run(PushTarget& target) override {
        if (is_known_false(*node_.gate, context_)) {
            if (context_.worker.statistics) context_.note(node_, {"Pruned: true"});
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
