// The bloom extension (PostgreSQL manual, F.7). It has no objects, and only enables CREATE INDEX ... USING bloom.
#include "extensions/support/definitions.h"

namespace aerolith {

BuiltInExtension bloom_extension() {
    return {
        .name = "bloom", .version = "1.0", .comment = extension_comment::bloom, .trusted = false};
}

}  // namespace aerolith
