#pragma once

#include <map>
#include <memory>

#include "common/oid.h"
#include "common/result.h"
#include "txn/writes/change_head.h"

namespace aerolith {

class Transaction;

/// A relation OID that no table has. A transaction locks it before it omits changes that no lock on a committed table
/// covers, so that the creation of a slot can wait for that transaction.
inline constexpr Oid kUnrecordedChangesLock = UINT32_MAX;

/// The logical changes of one transaction, as a byte sequence in execution order. Full chunks become ordinary writes of
/// the transaction, so they spill, roll back and replicate like rows.
class ChangeLog {
  public:
    /// The end of the log at a savepoint.
    struct Mark {
        std::shared_ptr<std::string> tail;
        std::size_t size = 0;
        std::uint32_t chunks = 0;
    };

    enum class Target : std::uint8_t { kStream, kLedger };

    ChangeLog(Transaction& transaction, Target target)
        : transaction_(transaction), target_(target) {}

    Status append(std::string_view bytes);
    bool empty() const { return chunks_ == 0 && (!tail_ || tail_->empty()); }
    Mark mark() const { return {tail_, tail_ ? tail_->size() : 0, chunks_}; }
    /// Returns to `mark`. The caller undoes the transaction's writes since then.
    void undo_after(const Mark& mark);
    /// Returns true if the definition of a table or type must be appended before its next use, because the
    /// transaction has changed the catalog since the previous call for that object.
    bool needs_definition(Oid object);
    /// Returns the encoded ChangeHead.
    std::string head() const;

    std::optional<ChangeOrigin> origin;
    std::uint8_t flags = 0;  ///< of the head
    std::string scratch;     ///< a reusable buffer for encoding rows

  private:
    std::string id() const;

    Transaction& transaction_;
    std::shared_ptr<std::string> tail_;
    std::uint32_t chunks_ = 0;
    std::map<Oid, std::uint64_t> defined_at_;  // values of Transaction::catalog_write_bytes()
    Target target_;
};

}  // namespace aerolith
