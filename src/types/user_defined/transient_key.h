#pragma once

#include "types/type_info.h"

namespace aerolith {

/// Appends a key by which a query sorts, groups or joins a non-NULL value. For built-in orders it is that of
/// TypeInfo::encode_key. A value with a user-defined order gets its key from an OrderDictionary of the calling fiber, so
/// the key must not be stored or sent to another fiber. A field without any equality is represented by its bytes.
/// May throw BoundOrderFailure. REQUIRES: the fiber is within a TransientKeyScope if the order is user-defined.
void append_transient_key(Oid type, Datum value, std::string& out);

/// Limits the validity of transient keys: the destructor frees the dictionaries that the calling fiber has created since
/// the constructor. Takes no lock if no fiber has created one.
class TransientKeyScope {
  public:
    TransientKeyScope();
    ~TransientKeyScope();
    TransientKeyScope(const TransientKeyScope&) = delete;
    TransientKeyScope& operator=(const TransientKeyScope&) = delete;

  private:
    std::uint64_t first_;  // the number of the next dictionary when the scope began
};

}  // namespace aerolith
