// list_systems FILE: writes the initial rows of spatial_ref_sys as a C++ string. The build runs this program, because
// PROJ needs six seconds to describe all its systems. Each line has these fields, separated by tabs: the SRID, the
// authority, WKT 1, the PROJ string and, for degrees of longitude and latitude, the major axis and the flattening.
#include <proj.h>

#include <cmath>
#include <cstdio>
#include <map>
#include <string>

static std::string spheroid_fields(PJ_CONTEXT* context, PJ* system) {
    PJ* axes = proj_crs_get_coordinate_system(context, system);
    PJ* ellipsoid = proj_get_ellipsoid(context, system);
    double radians = 0, major_axis = 0, inverse_flattening = 0;
    proj_cs_get_axis_info(context, axes, 0, nullptr, nullptr, nullptr, &radians, nullptr, nullptr, nullptr);
    proj_ellipsoid_get_parameters(context, ellipsoid, &major_axis, nullptr, nullptr, &inverse_flattening);
    proj_destroy(axes);
    proj_destroy(ellipsoid);
    char text[64];
    std::snprintf(text, sizeof text, "\t%.17g\t%.17g", major_axis, inverse_flattening == 0 ? 0 : 1 / inverse_flattening);
    return std::fabs(radians * 180 / M_PI - 1) < 1e-9 ? text : "";
}

static void add_system(PJ_CONTEXT* context, const PROJ_CRS_INFO& info, std::map<int, std::string>& lines) {
    const char* const options[] = {"MULTILINE=NO", nullptr};
    const int srid = std::atoi(info.code);
    if (srid <= 0 || srid > 998'999 || lines.count(srid) > 0 || info.type == PJ_TYPE_VERTICAL_CRS) return;
    PJ* system = proj_create_from_database(context, info.auth_name, info.code, PJ_CATEGORY_CRS, 0, nullptr);
    const char* text = proj_as_wkt(context, system, PJ_WKT1_GDAL, options);
    if (!text) text = proj_as_wkt(context, system, PJ_WKT2_2019, options);
    const std::string wkt = text ? text : "";
    text = proj_as_proj_string(context, system, PJ_PROJ_4, nullptr);
    const std::string proj4 = text ? text : "";
    if (!wkt.empty() && wkt.size() <= 2048 && wkt.find_first_of("\t\n") == wkt.npos) {
        std::string& line = lines[srid] = std::string(info.auth_name) + "\t" + wkt + "\t" + proj4.substr(0, proj4.find("+type=crs"));
        if (info.type == PJ_TYPE_GEOGRAPHIC_2D_CRS || info.type == PJ_TYPE_GEOGRAPHIC_3D_CRS) line += spheroid_fields(context, system);
    }
    proj_destroy(system);
}

int main(int, char** arguments) {
    PJ_CONTEXT* context = proj_context_create();
    proj_log_level(context, PJ_LOG_NONE);
    PROJ_CRS_LIST_PARAMETERS* filter = proj_get_crs_list_parameters_create();
    filter->allow_deprecated = 1;
    std::map<int, std::string> lines;
    for (const char* authority : {"EPSG", "ESRI"}) {
        int count = 0;
        PROJ_CRS_INFO** list = proj_get_crs_info_list_from_database(context, authority, filter, &count);
        for (int i = 0; i < count; ++i) add_system(context, *list[i], lines);
        proj_crs_info_list_destroy(list);
    }
    proj_get_crs_list_parameters_destroy(filter);
    proj_context_destroy(context);
    FILE* out = lines.count(4326) > 0 ? std::fopen(arguments[1], "w") : nullptr;
    if (!out) return std::fputs("could not list the systems of PROJ; is proj-data installed?\n", stderr), 1;
    std::fputs("extern const char kPostgisSystems[] = R\"systems(", out);
    for (const auto& [srid, line] : lines) std::fprintf(out, "%d\t%s\n", srid, line.c_str());
    std::fputs(")systems\";\n", out);
    return std::fclose(out) != 0;
}
