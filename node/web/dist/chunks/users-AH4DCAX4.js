import{c as r,d as m,e as p,f as t,g as e}from"./chunk-FXQTICH4.js";import"./chunk-EK46JIFD.js";import"./chunk-7PSCLD2T.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
