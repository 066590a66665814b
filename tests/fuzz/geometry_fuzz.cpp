// The readers of spatial formats. The first byte chooses one. Every geometry that is read must survive storage and WKB.
#include "extensions/postgis/formats/formats.h"
#include "extensions/postgis/model/stored.h"

using namespace aerolith;
using namespace aerolith::postgis;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using Reader = Geometry (*)(std::string_view);
    constexpr Reader kReaders[] = {
        read_any_text,
        read_wkb,
        read_twkb,

        read_kml,
        [](std::string_view text) { return read_gml(text, 0); },
        [](std::string_view text) { return Geometry().line(read_polyline(text, 5)); }};
    if (size == 0) return 0;
    const std::string_view input(reinterpret_cast<const char*>(data) + 1, size - 1);
    std::string stored;
    if (!caught([&] {
             Stored::encode(kReaders[data[0] % std::size(kReaders)](input), stored);
         }).ok())
        return 0;
    const Geometry geometry = Stored(stored).decode();
    const std::string wkb = write_wkb(geometry, Dialect::kExtended);
    if (write_wkb(read_wkb(wkb), Dialect::kExtended) != wkb) std::abort();
    write_wkt(geometry, Dialect::kIso);
    (void)caught([&] { write_geojson(geometry, 9, true, ""); });
    (void)caught([&] { write_gml(geometry, {.version = 3}); });
    (void)caught([&] { write_twkb(geometry, {.has_sizes = true, .has_boxes = true}); });
    return 0;
}
