#include "session/run/pipeline.h"

#include "session/run/mixed_run.h"

namespace aerolith {

/// RepeatedRun copes better with absent rows and with sequences, so this many executions of one statement form a
/// pipeline of their own.
static constexpr std::ptrdiff_t kLongSeries = 16;

static bool is_same(const Pipeline::Execution& execution, const Prepared& statement,
                    const std::vector<Value>& parameters) {
    return statement.text == execution.statement->text &&
           std::ranges::equal(parameters, execution.parameters, {}, &Value::type, &Value::type);
}

Pipeline::Pipeline(Execution first)
    : runs_{[this](std::size_t run, std::vector<Value>& values) {
                values = executions_[run].parameters;
            },
            0, 1},
      can_mix_(MixedRun::admits(*first.statement)) {
    executions_.push_back(std::move(first));
    runs_.is_certain = true;
}

bool Pipeline::may_add(std::string_view text) const {
    return is_mixed_ || text == executions_.front().statement->text ||
           (can_mix_ && series_ < kLongSeries);
}

bool Pipeline::add(Execution execution) {
    const bool repeats = is_same(executions_.back(), *execution.statement, execution.parameters);
    if (is_mixed_ || !repeats) {
        if (!can_mix_ || !MixedRun::admits(*execution.statement)) return false;
        is_mixed_ = true;
    }
    series_ = repeats ? series_ + 1 : 1;
    executions_.push_back(std::move(execution));
    const bool ends = is_mixed_ && series_ == kLongSeries;
    if (ends) executions_.erase(executions_.end() - kLongSeries, executions_.end());
    runs_.count = executions_.size();
    return !ends;
}

bool Pipeline::expects(const Portal& portal) const {
    return is_same(executions_[runs_.current], *portal.statement, portal.parameters);
}

}  // namespace aerolith
