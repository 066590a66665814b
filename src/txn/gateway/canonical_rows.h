#pragma once

#include "txn/protocol/checked_messages.h"

namespace aerolith {

/// Removes the differences between honest members from their encoded answers to a ReadAtMember: garbage, page
/// boundaries, and the effects of later commits on a list of changes. Erases malformed replies. Idempotent.
void make_replies_canonical(const RowReadRequest& read, std::map<RaftNode, std::string>& replies);

}  // namespace aerolith
