#include "cluster/replica/replica.h"

#include "cluster/replica/pending_proposal.h"
#include "runtime/statement_cancel.h"

namespace aerolith {

Status Replica::propose_and_wait(std::string entry, const std::function<bool()>& go_on) {
    return PendingProposal(*this, std::move(entry)).await_or_fail(statement_cancel_token(), go_on);
}

}  // namespace aerolith
