// The audit log is built in (docs/guides/audit.md). The extension has no objects; it lets scripts and dumps create it.
#include "extensions/support/definitions.h"

namespace aerolith {

BuiltInExtension pgaudit_extension() {
    BuiltInExtension extension{"pgaudit", "1.7", "audit log, configured by the pgaudit settings"};
    extension.trusted = false;
    return extension;
}

}  // namespace aerolith
