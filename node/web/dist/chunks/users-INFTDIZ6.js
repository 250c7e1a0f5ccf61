import{c as r,d as m,e as p,f as t,g as e}from"./chunk-HDIFXTM4.js";import"./chunk-CL7QJ5IC.js";import"./chunk-YDHEU5MG.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
