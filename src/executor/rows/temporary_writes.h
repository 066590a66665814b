#pragma once

#include "catalog/descriptors.h"
#include "txn/transaction.h"

namespace aerolith {

/// A scope in which a read-only transaction accepts writes if `table` is temporary.
/// REQUIRES: the scope writes only to `table` and evaluates no expression, which could write to other tables.
class TemporaryWrites {
  public:
    TemporaryWrites(Transaction& transaction, const RelationDescriptor& table)
        : transaction_(transaction.read_only() && table.temporary ? &transaction : nullptr) {
        if (transaction_) [[unlikely]]
            set_read_only(false);
    }
    ~TemporaryWrites() {
        if (transaction_) [[unlikely]]
            set_read_only(true);
    }
    TemporaryWrites(const TemporaryWrites&) = delete;
    TemporaryWrites& operator=(const TemporaryWrites&) = delete;

  private:
    void set_read_only(bool read_only) {
        TransactionOptions options = transaction_->options();
        options.read_only = read_only;
        transaction_->set_options(options).value();
    }

    Transaction* const transaction_;
};

}  // namespace aerolith
