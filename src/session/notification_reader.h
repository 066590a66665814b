#pragma once

#include "session/notifications.h"
#include "txn/journal/journals.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// Passes the notifications in the journals to this node's listeners, once and in commit order. Reads nothing while the
/// node has no listener. Thread-safe.
class NotificationReader {
  public:
    NotificationReader(TransactionManager& transactions, NotificationHub& hub);
    ~NotificationReader();

    /// Delivers the notifications of all commits that are visible on this node. Asks each group once, and leaves the
    /// rest to the background after a failure.
    void deliver(CancelToken& cancel);

  private:
    Status read_journals(CancelToken& cancel);

    TransactionManager& transactions_;
    NotificationHub& hub_;
    FiberMutex mutex_;
    /// The journal of a group that is down stays behind, so that it does not hold up the others.
    Journals::Positions positions_;
    CancelToken stopping_;
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
