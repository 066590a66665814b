#include "runtime/statement_cancel.h"

#include "common/statement_meter.h"

namespace aerolith {

CancelToken& statement_cancel_token() {
    static CancelToken never;
    const StatementUse* use = StatementMeter::running_use();
    return use ? cancel_token_of(*use) : never;
}

CancelToken& cancel_token_of(const StatementUse& use) {
    // `common` cannot name CancelToken, which is the only StopRequest that a server has.
    return static_cast<CancelToken&>(const_cast<StopRequest&>(use.stop));
}

}  // namespace aerolith
