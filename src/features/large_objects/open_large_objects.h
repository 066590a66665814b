#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "ddl/catalog/catalog_view.h"
#include "session/state/session_hooks.h"
#include "txn/transaction.h"

namespace aerolith {

/// The large object descriptors of a session. Like file descriptors they are small integers. Each is valid until the
/// transaction ends or rolls back to a savepoint before its lo_open().
class OpenLargeObjects final : public SessionHooks {
  public:
    struct Descriptor {
        Oid object = kInvalidOid;
        std::int64_t position = 0;
        /// The snapshot of a read-only descriptor. A writable descriptor has nullopt and sees the current contents.
        std::optional<Snapshot> snapshot;
        std::size_t savepoints = 0;  ///< savepoint depth at lo_open()
    };

    explicit OpenLargeObjects(CatalogView& session) : session_(session) {}

    /// Pins the descriptor's snapshot, if any, and returns the lowest unused descriptor number.
    std::int32_t open(Descriptor descriptor);
    /// Returns the descriptor. Fails with 42704 if `number` is not open.
    Result<Descriptor*> find(std::int32_t number);
    void close(std::int32_t number);
    void close_object(Oid object);

    /// ROLLBACK TO closes the descriptors of deeper savepoints. RELEASE moves them to depth `position`.
    void end_savepoint(std::size_t position, bool keeps) override;
    void end_transaction() override { descriptors_.clear(); }

  private:
    template <class Condition>
    void close_if(Condition condition);

    CatalogView& session_;
    std::vector<std::optional<Descriptor>> descriptors_;
};

}  // namespace aerolith
