#include "server/program.h"
#include "session/feature.h"

namespace aerolith {
Feature file_format_feature(), from_item_feature(), index_kind_feature(), language_feature(),
    spatial_type_feature();
}

int main(int argc, char** argv) {
    using namespace aerolith;
    for (const auto define : {file_format_feature, from_item_feature, index_kind_feature,
                              language_feature, spatial_type_feature})
        install_feature(define());
    return run_program(argc, argv);
}
