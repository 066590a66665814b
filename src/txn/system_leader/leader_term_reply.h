#pragma once

#include "txn/system_leader/leader_term.h"

namespace aerolith {

template <class Answer>
std::string LeaderTerm::done(const Answer& answer) {
    FieldWriter writer;
    writer(answer);
    return encode_reply(Verdict::kDone, parts_.replica.visible(), writer.take());
}

}  // namespace aerolith
