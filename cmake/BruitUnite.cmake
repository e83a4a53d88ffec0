# bruit_unite(TARGET [UNIT FOLDER...]): with CMAKE_UNITY_BUILD, the sources of a target are compiled as one unit. With
# UNIT, those below these folders are a unit of their own.
#
# Most of a compiler's time goes into headers and their templates, which a unit needs only once. In return a name in an
# anonymous namespace must be the only one of its kind in its unit. See docs/decisions/0018-few-large-units.md.
function(bruit_unite target)
  if(ARGN)
    list(POP_FRONT ARGN unit)
    list(TRANSFORM ARGN APPEND "/*.cpp")
    file(GLOB_RECURSE sources ${ARGN})
  else()
    set(unit ${target})
    get_target_property(sources ${target} SOURCES)
  endif()
  set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${unit})
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
endfunction()
