#pragma once

#include <cstdint>
#include <string_view>

#include "common/result.h"

namespace aerolith {

/// The class of an audit record. pgaudit.log selects those before kDenial; the others cannot be turned off separately.
enum class AuditClass : std::uint8_t {
    kRead,
    kWrite,
    kFunction,
    kRole,
    kDdl,
    kMisc,
    kMiscSet,
    kLogin,
    kDenial,
    kAudit
};

/// Returns the name in upper case, such as "MISC_SET".
std::string_view audit_class_name(AuditClass kind);

/// A value of pgaudit.log.
class AuditClasses {
  public:
    /// Parses a list such as "all, -misc". Fails with 22023.
    static Result<AuditClasses> parse(std::string_view list);

    bool has(AuditClass kind) const { return bits_ >> static_cast<unsigned>(kind) & 1; }
    bool empty() const { return bits_ == 0; }

  private:
    unsigned bits_ = 0;
};

/// Returns whether a setting, or a stored "name=value", configures auditing.
inline bool is_audit_setting(std::string_view name) {
    return name.starts_with("pgaudit.");
}

}  // namespace aerolith
