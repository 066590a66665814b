#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "types/format_settings.h"
#include "types/type.h"

namespace aerolith {

/// Translates between object names and OIDs for the input and output of the OID alias types (regclass, regtype, etc.).
/// A session implements this interface and attaches it to its FormatSettings for the session's lifetime. Without an
/// attached implementation, these types are read and printed as numbers.
class ObjectNames {
  public:
    virtual ~ObjectNames() = default;
    /// Returns the name of `object` for the alias type `type`, or an empty string if there is no such object.
    virtual std::string name_of(Oid type, Oid object) = 0;
    /// Returns the OID of the object that `name` denotes for the alias type `type`.
    virtual Result<Oid> find(Oid type, std::string_view name) = 0;

    static void attach(const FormatSettings& settings, ObjectNames& names);
    static void detach(const FormatSettings& settings);
    /// Returns the implementation attached to `settings`, or nullptr if there is none.
    static ObjectNames* of(const FormatSettings& settings);
};

}  // namespace aerolith
