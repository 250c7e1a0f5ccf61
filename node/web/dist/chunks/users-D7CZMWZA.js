import{e as r,f as m,g as p}from"./chunk-CL77JDSU.js";import"./chunk-JE2CMPXK.js";import"./chunk-LB4CDIW4.js";export{m as OpenNote,p as Users,r as useRoles};
