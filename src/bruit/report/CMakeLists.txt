# The HTML report and the explanation of a run.
bruit_library(bruit_report)
target_compile_options(bruit_report PRIVATE ${bruit_cold_options})
target_link_libraries(bruit_report PUBLIC bruit_workbench)

# The report's page (report.cpp puts its parts together), and the library that draws its charts: Debian's libjs-chart.js.
find_file(BRUIT_CHART_JS NAMES chart.min.js Chart.min.js chart.umd.js
  PATHS /usr/share/javascript/chart.js /usr/share/nodejs/chart.js/dist
        /usr/local/share/javascript/chart.js "${PROJECT_SOURCE_DIR}/build/npm/node_modules/chart.js/dist"
  NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH
  DOC "Chart.js 3 or 4, as one file that a browser loads")
if(NOT BRUIT_CHART_JS OR NOT EXISTS "${BRUIT_CHART_JS}")
  message(FATAL_ERROR "Chart.js is missing; reports need it for their charts. Install Debian's package "
                      "libjs-chart.js, run `npm install --prefix build/npm chart.js@3.9.1` in the source directory, "
                      "or give the file by -DBRUIT_CHART_JS=/path/to/chart.min.js")
endif()
configure_file("${BRUIT_CHART_JS}" chart.js COPYONLY)  # whatever it is called
file(GLOB web CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/web/*.js")
bruit_embed(bruit_report bruit::workbench::report::embedded
  web/report.html web/report.css ${web} "${CMAKE_CURRENT_BINARY_DIR}/chart.js")
