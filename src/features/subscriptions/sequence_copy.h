#pragma once

#include "features/subscriptions/publisher.h"
#include "session/state/session_context.h"

namespace aerolith {

/// The states of a subscription's published sequences, each with its local sequence. Sequences do not roll back, so all
/// are checked before the first is changed.
class SequenceCopy {
  public:
    /// Fails with 42P01 if a local sequence is missing, with 55000 if it has another definition, and with 42501 if the
    /// subscription's owner may not change it.
    static Result<SequenceCopy> fetch(Publisher& publisher, const SubscriptionRecord& subscription,
                                      SessionContext& session);

    /// Sets the local sequences as setval() does, also backwards.
    Status apply(SessionContext& session) const;

  private:
    struct Entry {
        Oid sequence = kInvalidOid, role = kInvalidOid;
        std::int64_t last_value = 0;
        bool is_called = false;
    };
    std::vector<Entry> entries_;
};

}  // namespace aerolith
