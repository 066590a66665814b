#include "runtime/statement_cancel.h"

#include "common/statement_meter.h"

namespace aerolith {
namespace {

CancelToken& never_cancelled_token() {
    static CancelToken never;
    return never;
}

}  // namespace

CancelToken& statement_cancel_token() {
    const StatementUse* use = StatementMeter::running_use();
    return use ? cancel_token_of(*use) : never_cancelled_token();
}

CancelToken& cancel_token_of(const StatementUse& use) {
    // The layers that cannot name CancelToken have other kinds of StopRequest, for work that is never cancelled.
    auto* token = dynamic_cast<CancelToken*>(const_cast<StopRequest*>(&use.stop));
    return token ? *token : never_cancelled_token();
}

}  // namespace aerolith
