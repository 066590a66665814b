// The amcheck extension (PostgreSQL manual, F.2). features/amcheck/index_checks.cpp implements its functions.
#include "extensions/support/definitions.h"
#include "functions/misc/catalog_kernel.h"

namespace aerolith {

BuiltInExtension amcheck_extension() {
    BuiltInExtension extension{"amcheck", "1.3", "verify that indexes match their tables"};
    extension.trusted = false;
    // The Boolean arguments request more thorough checks, and there is only the most thorough one.
    for (const char* head :
         {"bt_index_check(index regclass)", "bt_index_check(index regclass, heapallindexed bool)",
          "bt_index_parent_check(index regclass)",
          "bt_index_parent_check(index regclass, heapallindexed bool)",
          "bt_index_parent_check(index regclass, heapallindexed bool, rootdescend bool)"}) {
        extension.functions.push_back({fmt::format("{} -> void", head),
                                       strict_catalog_kernel<"bt_index_check">,
                                       {},
                                       NativeFunction::kVolatile});
        extension.script += fmt::format("REVOKE ALL ON FUNCTION {} FROM PUBLIC;", head);
    }
    return extension;
}

}  // namespace aerolith
