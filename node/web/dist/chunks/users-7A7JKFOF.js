import{e as r,f as m,g as p}from"./chunk-WFYMTXGR.js";import"./chunk-AXYLUPDD.js";import"./chunk-IHFJD2X2.js";export{m as OpenNote,p as Users,r as useRoles};
