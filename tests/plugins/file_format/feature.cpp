// The format tsv: CSV with tabs.
#include "session/feature.h"
#include "copy/file_format.h"

namespace aerolith {

Feature file_format_feature() {
    static FileFormat format = kCsvFormat;
    format.name = "tsv";
    format.delimiter = '\t';
    return {.file_formats = {&format}};
}

}  // namespace aerolith
