#pragma once

#include "catalog/citext/citext.h"
#include "catalog/hstore/hstore.h"
#include "functions/extensions/extensions.h"

namespace aerolith {

inline std::vector<AvailableExtension> available_extensions() {
    return {citext_extension(), hstore_extension(), pg_trgm_extension(), pgcrypto_extension(),
            uuid_ossp_extension()};
}

}  // namespace aerolith
