import{e as r,f as m,g as p}from"./chunk-XX7OWL6B.js";import"./chunk-HMKGGQMT.js";import"./chunk-HLTTCW2N.js";export{m as OpenNote,p as Users,r as useRoles};
