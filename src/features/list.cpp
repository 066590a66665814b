#include "features/list.h"

#include "ddl/indexes/built_in_methods.h"
#include "plpgsql/compile.h"
#include "session/feature.h"

namespace aerolith {

#define AEROLITH_FEATURE(name) Feature name##_feature();
#include "features/list.def"
#undef AEROLITH_FEATURE

void install_all_features() {
    install_feature({.index_methods = built_in_index_methods(), .languages = built_in_languages()});
#define AEROLITH_FEATURE(name) install_feature(name##_feature());
#include "features/list.def"
#undef AEROLITH_FEATURE
}

}  // namespace aerolith
