import{c as r,d as m,e as p,f as t,g as e}from"./chunk-3HW5V7FW.js";import"./chunk-6JLZ4WZ7.js";import"./chunk-YC3MJHYJ.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
